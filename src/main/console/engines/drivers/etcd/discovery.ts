import type { EngineDiscovery } from '../../attach/discovery'

const FLAGS = {
  endpoints: 'address',
  cacert: 'ca',
  cert: 'certificate',
  key: 'key',
  user: 'credentials',
  password: 'password',
}
const SWITCHES = { 'insecure-skip-tls-verify': 'insecure' }
const mapKeys = (table: Readonly<Record<string, string>>, nameOf: (flag: string) => string) =>
  Object.fromEntries(Object.entries(table).map(([flag, meaning]) => [nameOf(flag), meaning]))

export const DISCOVERY: EngineDiscovery = {
  image: { logins: [{ user: 'root', passwords: ['ETCD_ROOT_PASSWORD'] }] },
  traces: {
    programs: ['etcd'],
    files: ['/etc/default/etcd', '/etc/etcd/*.conf', '/etc/etcd/*.yml', '/etc/etcd/*.yaml'],
    port: /(?:listen-client-urls|LISTEN_CLIENT_URLS)\W+https?:\/\/[^\s,]+:(\d+)/,
    whileJoining: { clientPort: 2379, peerPorts: [2380] },
    layout: {
      units: /etcd/,
      dataMarker: 'member/snap/db',
      dataFile: /^(.+)\/member\/snap\/db$/,
      dataDir: /(?:data-dir|DATA_DIR)[ =:]+["']?([^\s"']+)/,
    },
  },
  tool: {
    programs: ['etcdctl'],
    flags: mapKeys(FLAGS, (flag) => `--${flag}`),
    switches: mapKeys(SWITCHES, (flag) => `--${flag}`),
    // Each flag also has an environment variable.
    variables: mapKeys({ ...FLAGS, ...SWITCHES }, (flag) => `ETCDCTL_${flag.toUpperCase().replaceAll('-', '_')}`),
  },
}
