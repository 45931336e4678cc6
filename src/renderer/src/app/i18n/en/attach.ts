/** Attaching a cluster that others run. */
export default {
  title: 'Attach a cluster', editTitle: 'Credentials of {name}', intro: 'The cluster is only read, never changed.',
  paste: {
    label: 'Paste what you have', hint: 'An address, a command line, variables or a configuration file. Nothing of it is run.',
    nothing: 'Quorate finds no address in this text. Fill in the fields below.', ignored: 'Not used: {names}. Check the fields below.',
  },
  understood: 'Understood as', reached: 'How the cluster is reached', examples: 'Or begin with an example',
  name: 'Name', endpoints: 'Endpoints', endpointsHint: 'One member is enough. Several are separated by commas.', fromStore: 'If this stays empty, the members are looked up at {store}.',
  engine: 'Engine', askPort: 'Ask the port',
  port: {
    asking: 'Quorate asks the port.', said: 'The port says so.', unknown: 'No known engine answers at this port. Check the port, or choose the engine.',
    secure: 'The port speaks TLS and does not name its engine. Give a client certificate, or choose the engine.',
  },
  via: 'Through host', direct: 'direct', viaHint: 'A host as ssh knows it. Quorate can also look what runs there.',
  security: 'Transport', securities: { plain: 'Plain', full: 'TLS', ca: 'TLS, the name is not checked', none: 'TLS, nothing is checked' },
  ca: 'Certificate authority', caHint: 'PEM, or the path of a file. Left empty, the authorities of this system are used.', certificate: 'Client certificate', key: 'Client key', pemHint: 'PEM, or the path of a file',
  serverName: 'Server name', serverNameHint: 'Where the certificate names another host', choose: 'Choose a file', chosen: '{name} was read.',
  user: 'User', password: 'Password', held: 'The pasted password is used.', replace: 'Enter another',
  dbUser: 'Database user', dbPassword: 'Database password',
  dbUserHint: 'Optional. With it, each member’s database is queried too.',
  secrets: { system: 'Secrets are kept in the secret store of this system.', 'memory-only': 'This system has no secret store: secrets are kept in memory and asked for again after a restart.' },
  test: 'Test connection', attach: 'Attach', cancel: 'Cancel', save: 'Save credentials',
  report: {
    title: 'What the test found', ok: '{engine} answers. Members found: {n}.', failed: 'No member could be read.', passed: 'passed', failedStep: 'failed',
    idle: 'The test asks each endpoint step by step and changes nothing.', copyHint: 'Copy the hint', instead: 'Try it as {name}',
  },
  steps: { ssh: 'Host', dns: 'Name', tcp: 'Connection', tls: 'TLS', auth: 'Authentication', status: 'Status', members: 'Members' },
  members: { title: 'What will be watched', member: 'Member', address: 'Address', role: 'Role', version: 'Version', time: 'Answers in' },
  errors: {
    endpoints: 'At least one endpoint is needed.', endpoint: '“{text}” is not host:port.', scheme: 'This field takes only host:port. Paste whole addresses above.', many: 'At most 64 endpoints.',
    pair: 'Certificate and key are given together or not at all.', pem: 'Give PEM text or a full path, or choose the file.', user: 'The password needs a user.', file: 'The file was not read',
  },
  attached: '{name} is attached', saved: 'The credentials of {name} were saved',
  found: {
    ask: 'What runs here?', look: 'Attach what runs on a host', title: 'Engines on {host}', hint: 'Looks at the processes, ports and configuration files of {host}. Changes nothing.',
    none: 'No engine was found on {host}.', attach: 'Attach…', attachOne: 'Attach {name} at {endpoint}',
    states: { answers: 'answers at {endpoint}', secure: 'speaks TLS at {endpoint}', silent: 'runs, but no port answers', configured: 'is configured, but was not seen running' },
  },
  member: {
    add: 'Add a member’s address', other: 'Give another address', address: 'Address', go: 'Add',
    addressHint: 'For a member that the others do not name, or name by a wrong address. It is asked with the credentials of the cluster.',
    remove: 'Remove from the list', removed: '{name} was removed from the list',
  },
}
