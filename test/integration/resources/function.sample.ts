import type { Sample } from './sample'

export const sample: Sample = ({ name, cluster }) => ({
  spec: { name, on: ['http'], clusters: [cluster], command: ['/bin/true'] },
  change: { retries: 2 },
})
