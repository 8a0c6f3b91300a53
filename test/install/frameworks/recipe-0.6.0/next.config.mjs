export default { serverExternalPackages: ['quorate'] };
