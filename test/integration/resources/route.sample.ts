import type { Sample } from './sample'

export const sample: Sample = ({ name, cluster, ports }) => ({
  spec: { name, cluster, listen: `127.0.0.1:${ports[0]}` },
  change: { to: 'any' },
})
