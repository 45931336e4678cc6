import type { Sample } from './sample'

export const sample: Sample = ({ name, cluster }) => ({
  spec: { reason: name, cluster, until: '2h' },
  change: { rule: 'slow-disk' },
})
