import type { Expected } from '../engine'
import { EXPORTED } from './exported'
import { RULES } from './rules'

export const CANARY_KEY = 'quorate/canary'

export const ETCD: Expected = {
  id: 'etcd', name: 'etcd', tls: { scheme: 'etcds' }, defaultPort: 2379, fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  greeting: { path: '/version', pattern: /"etcdserver"\s*:\s*"/ }, needsPassword: true, rules: RULES, exported: EXPORTED,
  canaryTarget: CANARY_KEY,
  atHand: () => import('./at-hand'),
}
