import { expect, it, vi } from 'vitest'
import { ok } from '#core/base'
import { bindCommands } from './define-command'
import { operationSettingsCommands } from './operation-settings-commands'

const RESPONSES: Record<string, unknown> = {
  'clusters.list': [{ id: 'c1', name: 'shop' }],
  'clusters.view': { moment: { expected: [{ id: 'n1', name: 'n1', endpoint: 'db1:1' }] } },
  'engines.target': { target: {} },
  'operations.facts': [{ nodeId: 'n1', facts: null, unused: [{ field: 'binDir', reason: { en: 'No programs.' } }] }],
  'hosts.detect': [{ service: { host: 'db1', logFiles: ['/var/log/db'] } }],
}
const call = vi.fn(async (name: string, _input: object) => ok(RESPONSES[name] ?? { services: {} }))

vi.mock('./tunnels', () => ({ useTunnels: async () => ok(null) }))
vi.mock('./open-console', () => ({ openConsole: async () => ({ client: { call }, release: async () => undefined }) }))

it('saves nothing but the host with --host alone, and says how to detect the rest', async () => {
  const finish = vi.fn()
  await operationSettingsCommands({})
    .map((each) => bindCommands(each, '/data', finish))
    .find((each) => each.name() === 'service')
    ?.parseAsync(['shop', 'n1', '--host', 'db1'], { from: 'user' })
  expect(call.mock.calls.filter(([name]) => name === 'operations.setService').map(([, input]) => input)).toEqual([
    { clusterId: 'c1', nodeId: 'n1', service: { host: 'db1' }, keepsUnused: true },
  ])
  expect(finish.mock.lastCall?.[0].stdout).toContain('--bin-dir')
  expect(finish.mock.lastCall?.[0].stderr).toContain('quorate cluster service shop n1 --detect')
})
