import type { EngineDiscovery } from '../../attach/discovery'
import type { RedisControl } from './operations/control'

export const DISCOVERY: EngineDiscovery = {
  image: {
    logins: [
      {
        user: 'default',
        passwords: [
          '--requirepass',
          ...['REDIS', 'VALKEY'].flatMap((name) => [`${name}_SENTINEL_PASSWORD`, `${name}_PASSWORD`]),
        ],
      },
    ],
    // A running server has its port in its title. A sentinel that is down has only its command.
    ports: (_environment, command) =>
      /sentinel/.test(command) && !/:\d+ \[|--port/.test(command) ? [26379] : undefined,
  },
  // A server replaces its process title with its address.
  traces: {
    programs: ['redis-server', 'redis-sentinel', 'valkey-server', 'valkey-sentinel'],
    files: ['/etc/redis/*.conf', '/etc/redis.conf', '/etc/redis-sentinel.conf', '/etc/valkey/*.conf'],
    port: /(?:^(?:tls-)?port +|--(?:tls-)?port +|(?:redis|valkey)-\w+ \S*:)([1-9]\d*)/,
    layout: {
      units: /redis|valkey/,
      imageDataDir: '/data',
      worksInData: true,
      dataDir: /(?:^|--)dir +["']?([^\s"']+)/,
      logFile: /(?:^|--)logfile +["']?([^\s"']+)/,
    },
  },
  configFileOf: async (control: RedisControl) => (await control.info()).get('config_file'),
  tool: {
    programs: ['redis-cli', 'valkey-cli'],
    flags: {
      '-h': 'host',
      '-p': 'port',
      '-u': 'address',
      '-a': 'password',
      '--pass': 'password',
      '--user': 'user',
      '--cacert': 'ca',
      '--cert': 'certificate',
      '--key': 'key',
      '--sni': 'serverName',
      '-n': 'unused',
    },
    switches: { '--tls': 'tls', '--insecure': 'insecure' },
    variables: { REDISCLI_AUTH: 'password', VALKEYCLI_AUTH: 'password' },
  },
}
