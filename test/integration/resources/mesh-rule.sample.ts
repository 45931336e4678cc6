import type { Sample } from './sample'

export const sample: Sample = ({ name }) => ({
  spec: { from: name, to: 'web', action: 'allow' },
  change: { action: 'deny' },
})
