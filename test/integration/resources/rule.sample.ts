import type { Sample } from './sample'

export const sample: Sample = () => ({ existing: 'slow-disk', spec: { limit: 250 }, change: { pendingFor: '45s' } })
