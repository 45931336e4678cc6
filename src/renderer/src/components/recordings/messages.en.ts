export default {
  recordings: {
    title: 'Recordings',
    badge: 'Recording',
    open: 'Open a recording…',
    opening: 'Opening the recording…',
    close: 'Close recording',
    notOpened: 'The recording could not be opened',
    notClosed: 'The recording could not be closed',
    viewing: '{name} · recorded at {time} · not live',
    live: 'Live: {status}',
    anonymized: 'Anonymized',
    downsampled: 'Metrics every {span}',
    hasGaps: 'Uneventful parts are left out',
    toEnd: 'Skip to end',
    noPage: 'This page is not available in a recording',
    noLogs: 'This recording has no log lines',
    sessions: 'These sessions were saved at {time}.',
    export: {
      button: 'Save recording…',
      title: 'Save a recording',
      about:
        'Saves this incident and the minutes before and after it as one file. Any Quorate installation can play it offline.',
      anonymize: 'Anonymize, for a bug report',
      save: 'Save',
      saved: 'The recording was saved',
      holds: {
        all: 'The recording contains names, addresses, and redacted log lines and statements.',
        noLogs: 'The recording contains names and addresses, but no log lines or statements.',
        noNames: 'Names and addresses are replaced, and all free text is left out.',
      },
    },
  },
}
