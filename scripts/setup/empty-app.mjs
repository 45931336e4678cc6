// For sandbox.mjs. Electron gets this far only once it has set up Chromium's sandbox.
process.exit(0)
