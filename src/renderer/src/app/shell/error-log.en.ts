export default {
  errorLog: {
    title: 'Error log',
    open: 'Open the log',
    text: 'The latest entries of desktop.log in the data directory, newest first.',
    empty: 'No errors have been logged.',
  },
}
