/** A preload that takes the errors that nothing handles without a listener. */
process.setUncaughtExceptionCaptureCallback(() => {});
