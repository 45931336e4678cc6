import type { EngineDiscovery } from '../../attach/discovery'

export const DISCOVERY: EngineDiscovery = {
  image: {
    logins: [
      { user: 'guest', userVariables: ['RABBITMQ_DEFAULT_USER'], passwords: ['RABBITMQ_DEFAULT_PASS'] },
      { user: 'user', userVariables: ['RABBITMQ_USERNAME'], passwords: ['RABBITMQ_PASSWORD'] },
    ],
  },
  traces: {
    programs: ['beam.smp', 'beam'],
    command: /rabbit/,
    files: ['/etc/rabbitmq/*.conf', '/etc/rabbitmq/conf.d/*.conf'],
    port: /^\s*management\.(?:tcp|ssl|listener)\.port\s*=\s*(\d+)/,
    layout: { units: /rabbitmq/, dataFile: /^(.+?)\/(?:msg_stores|quorum|coordination)\// },
  },
  applicationSchemes: ['amqp', 'amqps'],
}
