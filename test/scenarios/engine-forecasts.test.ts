/** What drivers declare for the outlook to forecast. */
import { expect, it } from 'vitest'
import { unknown } from '#core/observation'
import { ENGINES } from '#console/engines/driver-table'
import { targetsOf, type TargetSources } from '#console/foresight/outlook/targets'

const NONE = unknown('not-reported')

it("forecasts a broker's disk without host access", () => {
  const storage = { usedBytes: NONE, quotaBytes: NONE }
  const broker = {
    nodeId: '1',
    name: 'b1',
    reachability: 'ok',
    storage,
    groups: [],
    alarms: [],
    extras: {},
    metrics: { 'kafka.disk': 0.5 },
  }
  const sources = {
    moment: { expected: [], observations: [broker] },
    derivation: { lag: [] },
    metrics: ENGINES.flatMap(({ metrics }) => metrics),
    hosts: [],
  }
  expect(targetsOf(sources as unknown as TargetSources)).toMatchObject([{ kind: 'host-disk', nodeId: '1', value: 0.5 }])
})
