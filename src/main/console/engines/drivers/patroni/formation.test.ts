import { expect, it } from 'vitest'
import { FORMATION } from './formation'

const text = `scope: shop
name: pg2
restapi:
  connect_address: 10.0.0.2:8008
bootstrap:
  dcs:
    postgresql:
postgresql:
  connect_address: 10.0.0.2:5432
  authentication:`

it('takes the environment over the file, and expects no database port before PostgreSQL runs', () => {
  const declaration = FORMATION.declare({
    endpoint: '10.0.0.2:8008',
    observation: null,
    launched: {
      isRunning: true,
      options: new Map(),
      environment: new Map([['PATRONI_SCOPE', 'billing']]),
      files: [{ path: 'patroni.yml', text }],
    },
    onHost: async () => null,
    inspect: () => Promise.reject(new Error('refused')),
  })
  expect(declaration).toMatchObject({
    name: 'pg2',
    ports: [{ purpose: 'management', host: '10.0.0.2', port: 8008 }],
    identity: [{ setting: 'scope', value: 'billing' }],
  })
})
