import type { Sample } from './sample'

export const sample: Sample = ({ name }) => ({
  spec: { name, role: 'viewer' },
  change: { role: 'operator' },
  isExported: false,
})
