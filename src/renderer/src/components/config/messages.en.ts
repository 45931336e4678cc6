export default {
  declared: {
    badge: 'Declared',
    note: 'Declared in {file}. To change it, edit that file and reload the server.',
    unnamedFile: 'the configuration file',
  },
}
