import type { Sample } from './sample'

export const sample: Sample = ({ name, cluster }) => ({
  spec: { cluster, code: name, fingerprint: 'f0123456789a', reason: 'A cache' },
  change: { reason: 'Latency comes first' },
})
