/** The version of Quorate, as members tell it to each other. A test compares it with the manifests. */
export const release = '0.10.0';
