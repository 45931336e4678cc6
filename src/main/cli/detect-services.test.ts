import { expect, it } from 'vitest'
import type { ClusterInfo } from '#contract/clusters'
import type { Context } from './context'
import { detectServices } from './detect-services'

const NO_UNIT = { code: 'no-commands', message: 'No unit.', hint: 'Enter the commands.' }
const denied = (hint: string) => ({ code: 'no-permission', message: 'Not allowed.', hint })

it('prints a warning that members share once, with their names, and keeps it for each member in JSON', async () => {
  const problems = { n1: [NO_UNIT, denied('Allow a.')], n2: [denied('Allow b.')], n3: [NO_UNIT] }
  const call = async (name: string) =>
    Object.entries(problems).map(([nodeId, own]) =>
      name === 'hosts.suggest'
        ? { nodeId, name: nodeId, endpoint: `${nodeId}:1`, host: 'db1', isApproved: true }
        : { nodeId, service: { host: 'db1' }, problems: own },
    )
  const cluster = { id: 'c1', name: 'shop' } as ClusterInfo
  const outcome = await detectServices({ call } as unknown as Context, cluster, undefined, { data: '', yes: true })
  expect(outcome.stdout).toContain(
    [
      'n1:',
      '  --host db1',
      '  ! Not allowed.',
      '    What to do: Allow a.',
      'n2:',
      '  --host db1',
      '  ! Not allowed.',
      '    What to do: Allow b.',
      'n3:',
      '  --host db1',
      'n1, n3:',
      '  ! No unit.',
      '    What to do: Enter the commands.',
    ].join('\n'),
  )
  expect(outcome.document).toMatchObject({ problems: ['n1', 'n1', 'n2', 'n3'].map((id) => ({ member: { id } })) })
})
