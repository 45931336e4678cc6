import type { Expected } from '../engine'
import { RULES } from './rules'

export const REDIS: Expected = {
  id: 'redis', name: 'Redis', tls: { scheme: 'rediss' }, defaultPort: 6379, fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'], defaultUser: 'default',
  options: [{ name: 'master', label: { en: 'Name of the primary at the sentinels', 'zh-CN': '主节点在哨兵中的名称' }, usual: '' }],
  secondPassword: { en: 'Password of the sentinels, if it differs', 'zh-CN': '哨兵的密码（如有不同）' },
  greeting: { send: 'PING\r\n', pattern: /^(\+PONG|-(NOAUTH|NOPERM|DENIED|LOADING|BUSY|MASTERDOWN|MISCONF|ERR max number of clients))/ },
  forgetsMembers: true, hasHearsay: true, rules: RULES,
  atHand: () => import('./at-hand'),
}
