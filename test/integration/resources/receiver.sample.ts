import type { Sample } from './sample'

export const sample: Sample = ({ name, cluster, url, secret }) => ({
  spec: { name, kind: 'webhook', url: `${url}${secret}`, headers: { 'X-Team': secret }, clusters: [cluster] },
  change: { severity: 'critical' },
})
