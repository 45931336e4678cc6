export default {
  declared: {
    badge: 'Declared',
    note: 'Declared in {file}. To change it, edit that file and reload the server.',
    unnamedFile: 'the configuration file',
  },
  config: {
    title: 'Configuration file',
    inUse: 'This server is using {file}.',
    hint: 'Saves the attached clusters, rules and receivers as a file for quorate serve --config. Secrets are left out.',
    export: 'Export…',
    failed: 'The configuration could not be exported',
  },
}
