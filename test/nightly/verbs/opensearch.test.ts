/** One cluster on the bed serves all tests, under one writer. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { canRun, CLUSTER, deploy, MEMBERS, PATIENCE_MS, WRITER_PACE, type Site } from '../../bed'
import { opensearch } from '../../bed/engines/opensearch'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

describe.runIf(canRun(opensearch))('opensearch', { timeout: 400_000 }, () => {
  let site: Site
  let writer: Writer
  const ask = (statement: string): Promise<string> => site.db.query('n1', statement)
  const settings = (): Promise<string> => ask('GET /_cluster/settings?filter_path=*.cluster.routing')
  const untilGreen = (): Promise<void> => site.db.until('n1', 'GET /_cat/health?h=status,node.total', /green 3/)

  beforeAll(async () => {
    site = await deploy(opensearch, { hasRoute: false })
    await ask('PUT /orders?wait_for_active_shards=all {"settings":{"number_of_shards":3}}')
    writer = await site.startWriter(undefined, { ...WRITER_PACE, writeMs: 100 })
  }, 300_000)
  afterAll(() => site?.close())

  test('an index without replicas needs a waiver, and limited allocation is refused', async () => {
    await ask('PUT /lone {"settings":{"number_of_replicas":0}}')
    await ask('PUT /_cluster/settings {"transient":{"cluster.routing.allocation.enable":"none"}}')
    const refused = await site.quorate.plan('restart', '--all')
    await ask('PUT /_cluster/settings {"transient":{"cluster.routing.allocation.enable":null}}')
    const waived = await site.quorate.plan('restart', '--all', '--waive', 'spare-replicas')
    await ask('DELETE /lone')
    expect(blockersOf(refused.plan), outputOf(refused)).toEqual([
      'allocation-enabled: not-met',
      'spare-replicas: unknown',
    ])
    expect(outputOf(refused)).toContain('No spare replica: lone[0].')
    expect(blockersOf(waived.plan), outputOf(waived)).toEqual([])
  })

  test('a rolling restart takes the cluster manager last, and ends green', async () => {
    const manager = (await ask('GET /_cat/cluster_manager?h=node')).trim()
    const plan = await site.quorate.readyPlan('restart', '--all')
    expect(plan.steps.findLast(({ id }) => id.endsWith('.stop'))?.title).toBe(`Stop ${manager}`)
    await site.quorate.succeed('apply', plan.id, '--yes')
    expect(await ask('GET /_cat/health?h=status')).toContain('green')
    expect(await settings()).toBe('{}')
    for (const host of site.db.hosts) expect(host.log('opensearch').match(/\] started$/gm)).toHaveLength(2)
  })

  test('after a crash, the next console restores allocation and starts the node', async () => {
    const { quorate } = site
    const plan = await quorate.readyPlan('restart', 'n3')
    quorate.atStep({ phase: 'after', stepId: '1.stop' }, () => quorate.host.kill('quorate'))
    await quorate.apply(plan)
    expect(await settings()).toContain('primaries')
    await quorate.start()
    await untilGreen()
    expect(await settings()).toBe('{}')
  })

  test('a node that does not start leaves allocation enabled, and no second node is stopped', async () => {
    const [{ quorate }, host] = [site, site.bed.host('n3')]
    const plan = await quorate.readyPlan('restart', 'n3')
    const script = host.read('/run/service')
    quorate.atStep({ phase: 'after', stepId: '1.stop' }, () => host.write('/run/service', '#!/bin/sh\nexit 1\n'))
    expect((await quorate.apply(plan)).code).not.toBe(0)
    expect(await settings()).toBe('{}')
    await quorate.succeed('operations', 'cancel', plan.id)
    host.write('/run/service', script)
    expect(blockersOf((await quorate.plan('stop', 'n2')).plan)).toContain('member-can-be-spared: not-met')
    await quorate.perform('start', 'n3')
    expect(await ask('GET /_cat/health?h=status')).toContain('green')
  })

  test('host maintenance takes one host at a time', async () => {
    const { quorate } = site
    await quorate.succeed('maintenance', 'start', 'n2', '--stop', '--yes')
    expect(site.bed.host('n2').runs('opensearch')).toBe(false)
    expect((await quorate.cli('maintenance', 'start', 'n3', '--yes')).code).not.toBe(0)
    await quorate.succeed('maintenance', 'end', 'n2')
    expect(await ask('GET /_cat/health?h=status')).toContain('green')
  })

  test('the cluster is observed through SSH, and its logs are read', async () => {
    const { quorate, db } = site
    const observed = await quorate.cli('observe', opensearch.address(db), '--via', 'app')
    expect.soft(observed.json, outputOf(observed)).toMatchObject({ summary: { writes: 'accepted' } })
    expect((await quorate.succeed('logs', CLUSTER, '--since', '10m')).stdout).toContain('"stopping ..."')
  })

  test('every copy has every acknowledged write', async () => {
    const before = writer.writes.length
    await until('another write', PATIENCE_MS, () => writer.writes.length > before)
    await writer.stop()
    for (const member of MEMBERS)
      expect(writer.report(new Set(await site.db.keysOn(member)))).toMatchObject({ lost: 0 })
  })
})
