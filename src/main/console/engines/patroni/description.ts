import type { Expected } from '../engine'
import { EXPORTED } from './exported'
import { RULES } from './rules'

export const PATRONI: Expected = {
  id: 'patroni', name: 'Patroni', tls: { scheme: 'patronis' }, defaultPort: 8008, fields: ['ca', 'certificate', 'key', 'serverName'], forgetsMembers: true,
  greeting: { path: '/patroni', pattern: /"patroni"\s*:\s*\{/ }, rules: RULES, exported: EXPORTED,
  atHand: () => import('./at-hand'),
}
