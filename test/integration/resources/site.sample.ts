import type { Sample } from './sample'

export const sample: Sample = ({ name, server, secret }) => ({
  spec: { name, url: server, token: secret },
  change: { token: `${secret}-2` },
})
