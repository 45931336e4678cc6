import type { Sample } from './sample'

export const sample: Sample = ({ cluster }) => ({ spec: { cluster, tool: 'job' }, change: { maxAge: '48h' } })
