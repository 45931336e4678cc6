export default {
  composePicker: {
    title: 'Compose projects and containers',
    list: 'List Compose projects',
    here: 'Looks on this machine. Quorate asks for access first.',
    onHost: 'Looks on {host}. Quorate asks for access first.',
    none: 'No containers were found.',
    kinds: { project: 'Compose project', container: 'Container' },
    running: '{running} of {total} running',
    attach: 'Attach {name}',
  },
}
