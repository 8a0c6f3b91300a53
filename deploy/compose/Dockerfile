# The image for compose.yaml and for ../kubernetes. Put the tarball from "npm pack" into this folder first.
FROM node:24-slim
COPY quorate-*.tgz /tmp/quorate.tgz
RUN npm install --global --ignore-scripts /tmp/quorate.tgz \
  && rm /tmp/quorate.tgz \
  && install -d -o node -g node /var/lib/quorate
# The user "node", by number, so that Kubernetes can see that it is not root.
USER 1000:1000
WORKDIR /etc/quorate
EXPOSE 7400 7401
CMD ["quorate", "serve", "quorate.json"]
