import type { Sample } from './sample'

export const sample: Sample = ({ name, url }) => ({
  spec: { name, instances: [{ address: new URL(url).host, check: url }] },
  change: { instances: [{ address: new URL(url).host, tags: ['v2'], check: 'none' }] },
})
