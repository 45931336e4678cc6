import type { Sample } from './sample'

export const sample: Sample = ({ name, cluster, ports, secret }) => ({
  spec: { name, cluster, address: `127.0.0.1:${ports[0]}`, user: 'app', password: secret },
  change: { to: 'replica' },
})
