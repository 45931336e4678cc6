import type { Sample } from './sample'

export const sample: Sample = ({ name, endpoint, secret }) => ({
  spec: { name, address: `etcd://${endpoint}`, replication: { user: 'copier', password: secret } },
  change: { group: 'production', mode: 'operate' },
})
