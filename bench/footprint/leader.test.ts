/** Measures the leader's host with polling, and for as long without. Then it measures a fingerprint's reads. */
import { appendFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { test } from 'vitest'
import { present } from '#core/base'
import { canMakeBed, deploy, type Host, type Site } from '#test/bed'
import { Recorder } from '#test/bed/progress/recorder'
import { chosenSetups } from '#test/bed/progress/setups'

const WINDOW_MS = 30_000
/** Engines do work of their own after a start. */
const SETTLE_MS = 10_000
const TICK_MS = 10
const READINGS = 5

const countersFor = ({ address }: Host): string => `table ip footprint {
  chain input {
    type filter hook input priority 0
    ip saddr ${address} tcp flags syn counter
    ip saddr ${address} counter
  }
  chain output { type filter hook output priority 0; ip daddr ${address} counter; }
}\n`

/** Returns the totals of a host. Processor time includes that of children that have ended. */
async function totalsOf(host: Host): Promise<{ cpuMs: number; logLines: number }> {
  const ticks = await host.run(
    `cat /proc/[0-9]*/stat | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'`,
  )
  const logLines = [...host.services].flatMap((service) => host.log(service).split('\n')).length
  return { cpuMs: Number(ticks) * TICK_MS, logLines }
}

async function inOneWindow(host: Host): ReturnType<typeof totalsOf> {
  const before = await totalsOf(host)
  await delay(WINDOW_MS)
  const after = await totalsOf(host)
  return { cpuMs: after.cpuMs - before.cpuMs, logLines: after.logLines - before.logLines }
}

const perMinute = (count: number): number => Math.round((count * 60_000) / WINDOW_MS)
const rounded = (value: number): number => Number(value.toFixed(1))

/** Returns what one call of `read` costs a host, including the polls during that time. */
async function costOf(host: Host, read: () => Promise<unknown>): Promise<Record<string, number>> {
  async function totals() {
    const [, received, sent] = (await host.run('nft list table ip footprint')).matchAll(/bytes (\d+)/g)
    return { ...(await totalsOf(host)), kb: (Number(received?.[1]) + Number(sent?.[1])) / 1_000 }
  }
  const before = await totals()
  for (let count = 0; count < READINGS; count += 1) await read()
  const after = await totals()
  return Object.fromEntries(
    (['cpuMs', 'kb', 'logLines'] as const).map((key) => [key, rounded((after[key] - before[key]) / READINGS)]),
  )
}

/** A check on request reads the whole fingerprint, and retries what was denied. The parameters are only its settings. */
async function fingerprintCosts(site: Site, leader: Host): Promise<object> {
  await site.startConsoles(['console'], { hasRoute: false, isDeclared: false })
  const clusterId = await site.quorate.clusterId()
  const check = () => site.quorate.call('readiness.get', { clusterId, isFresh: true })
  await check()
  return {
    perSettingsRead: await costOf(leader, () => site.quorate.call('readiness.parameters', { clusterId })),
    perWholeFingerprint: await costOf(leader, check),
  }
}

for (const { engine, settings = [] } of chosenSetups())
  test.runIf(canMakeBed() && engine.isInstalled()).concurrent(engine.name, async () => {
    await using site = await deploy(engine, { consoles: 0, settings: () => settings })
    const recorder = new Recorder(site, 'footprint')
    await recorder.start()
    const [leader, poller] = [site.bed.host(await site.db.primary()), site.bed.host('console')]
    await delay(SETTLE_MS)

    const earlier = recorder.read().polls.length
    await leader.run('cat | nft -f -', countersFor(poller))
    const polled = await inOneWindow(leader)
    const counters = (await leader.run('nft list table ip footprint')).matchAll(/packets (\d+) bytes (\d+)/g)
    const [opened, received, sent] = counters
    const polls = recorder.read().polls.slice(earlier)
    const rounds = polls.length / new Set(polls.map(([memberId]) => memberId)).size
    const connections = Number(await leader.run(`ss -Htn state established dst ${poller.address} | wc -l`))
    await poller.stop('recorder')
    const idle = await inOneWindow(leader)

    const row = {
      setup: engine.name,
      pollsPerMinute: perMinute(rounds),
      connections,
      newConnectionsPerMinute: perMinute(Number(opened?.[1])),
      requestKbPerPoll: rounded(Number(received?.[2]) / rounds / 1_000),
      responseKbPerPoll: rounded(Number(sent?.[2]) / rounds / 1_000),
      cpuPercentIdle: rounded((100 * idle.cpuMs) / WINDOW_MS),
      cpuPercentAboveIdle: rounded((100 * (polled.cpuMs - idle.cpuMs)) / WINDOW_MS),
      logLinesPerMinuteAboveIdle: perMinute(polled.logLines - idle.logLines),
      ...(await fingerprintCosts(site, leader)),
    }
    appendFileSync(present(process.env['FOOTPRINT_REPORT'], 'npm run bench sets it'), `${JSON.stringify(row)}\n`)
  })
