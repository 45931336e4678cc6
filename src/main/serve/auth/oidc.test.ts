import { expect, it } from 'vitest'
import { Oidc } from './oidc'

const issuer = 'https://login.example'
const oidc = new Oidc({
  issuer,
  clientId: 'quorate',
  clientSecret: null,
  clientAuthMethod: 'client_secret_basic',
  groupsClaim: 'groups',
  groups: {
    staff: { role: 'viewer' },
    cache: { role: 'operator', clusters: ['cache'] },
    db: { role: 'operator', clusters: ['db'] },
    sre: { role: 'operator' },
  },
})

it.each([
  [['staff'], { access: 'read', clusters: null }],
  [['staff', 'cache'], { access: 'operate', clusters: ['cache'] }],
  [['db', 'cache'], { access: 'operate', clusters: ['cache', 'db'] }],
  [['db', 'sre'], { access: 'operate', clusters: null }],
  [['constructor'], null],
])('the groups %j give %j', (groups, rights) => {
  expect(oidc.callerOf({ issuer, name: 'ada', groups })).toEqual(
    rights && { name: 'ada', channel: 'browser', ...rights },
  )
})

it("gives another provider's groups no role", () => {
  expect(oidc.callerOf({ issuer: 'https://earlier.example', name: 'ada', groups: ['sre'] })).toBeNull()
})
