// The baseline for commands: Electron runs no code but its own exit.
process.exit(0)
