/** Brings about each situation on a new cluster, and records its tape. `npm run replay -- --record` runs this. */
import { setTimeout as delay } from 'node:timers/promises'
import { test } from 'vitest'
import { present } from '#core/base'
import {
  canRun,
  estatePatroni,
  estateSentinel,
  etcd,
  galera,
  mariadb,
  mongodb,
  mysql,
  patroni,
  postgres,
  redis,
  sentinel,
} from '../../bed'
import { deployForCauses } from '../../bed/causes/prepare'
import { Site } from '../../bed/site'
import { isChosen, SITUATIONS } from '../../tapes/situations'
import { Taping, writerRecordOf } from '../../tapes/taping'

const ENGINES = [
  postgres,
  patroni,
  redis,
  sentinel,
  mariadb,
  galera,
  mysql,
  mongodb,
  etcd,
  estatePatroni,
  estateSentinel,
]
const PACE = { clients: 1, writeMs: 200, retryMs: 400, reconnectMs: 5_000 }

const filters = process.env['SITUATIONS']?.match(/[^,]+/g) ?? []

for (const [name, situation] of Object.entries(SITUATIONS).filter(([each]) => isChosen(each, filters))) {
  const engine = present(
    ENGINES.find((each) => name.startsWith(`${each.name}.`)),
    `${name} starts with an engine`,
  )
  test.runIf(canRun(engine)).concurrent(name, async () => {
    await using site = await deployForCauses(engine, situation.settings, 'root')
    const beside = ENGINES.find((each) => each.name === situation.neighbour)
    const neighbour = beside && new Site(site.bed, beside)
    await neighbour?.db.engine.start(neighbour.db, () => [])
    const leader = site.bed.host(await site.db.primary())
    await situation.prepare?.(site, leader)
    const writer = situation.hasOwnLoad ? null : await site.startWriter(undefined, PACE)
    using taping = await Taping.onBed(site, neighbour)
    const repair = await taping.inject(() => situation.begin(site, leader), situation.healthyMs)
    await delay(situation.faultMs ?? 0)
    await taping.heal(repair)
    await writer?.stop()
    const keys = await site.db.keysOn(writer?.writes.at(-1)?.member ?? leader.name).catch(() => undefined)
    await taping.save(name, {
      writer: writer && { ...writerRecordOf(writer.writes), lost: keys && writer.report(new Set(keys)).lost },
    })
  })
}
