import type { AtHand } from '../at-hand'

const FLAGS = {
  endpoints: 'address',
  cacert: 'ca',
  cert: 'certificate',
  key: 'key',
  user: 'credentials',
  password: 'password',
}
const SWITCHES = { 'insecure-skip-tls-verify': 'insecure' }
const named = (table: Readonly<Record<string, string>>, nameOf: (flag: string) => string) =>
  Object.fromEntries(Object.entries(table).map(([flag, meaning]) => [nameOf(flag), meaning]))

export const AT_HAND: AtHand = {
  traces: {
    programs: ['etcd'],
    files: ['/etc/default/etcd', '/etc/etcd/*.conf', '/etc/etcd/*.yml', '/etc/etcd/*.yaml'],
    port: /(?:listen-client-urls|LISTEN_CLIENT_URLS)\W+https?:\/\/[^\s,]+:(\d+)/,
  },
  tool: {
    programs: ['etcdctl'],
    flags: named(FLAGS, (flag) => `--${flag}`),
    switches: named(SWITCHES, (flag) => `--${flag}`),
    // Each flag is a variable too.
    variables: named({ ...FLAGS, ...SWITCHES }, (flag) => `ETCDCTL_${flag.toUpperCase().replaceAll('-', '_')}`),
  },
}
