/** Events on three hosts that Patroni, its etcd, and Redis with Sentinel share. All leaders start on the first. */
import { sleep } from '#console/platform/time/wait'
import { cutOff, killOn, powerOff } from '../../bed/outages'
import type { Situation, Situations } from './situation'

/** With default timers, a failover takes up to 45 s. A repair ends once Patroni has a primary. */
const onEstate = (begin: Situation['begin'], more: Partial<Situation> = {}): Situation => ({
  neighbour: 'estate-sentinel',
  ignoresCause: true,
  faultMs: 55_000,
  async begin(site, leader) {
    const repair = await begin(site, leader)
    return () => Promise.resolve(repair?.()).then(() => site.db.primary())
  },
  ...more,
})

export const ESTATE_SITUATIONS: Situations = {
  'estate.leaders-lose-power': onEstate(({ bed }, leader) => powerOff(bed, leader), { isCrash: true }),
  'estate.followers-lose-power': onEstate(({ bed }) => powerOff(bed, bed.host('n3')), { isCrash: true, faultMs: 0 }),
  'estate.cut-off': onEstate(({ bed }, leader) => cutOff(bed, leader)),
  'estate.store-loses-majority': onEstate(({ db }) => killOn(db.hosts.slice(1), 'etcd'), { isCrash: true }),
  'estate.two-hosts': onEstate(
    async ({ bed, db }, leader) => {
      const bootFirst = await powerOff(bed, leader)
      await sleep(60_000)
      const bootSecond = await powerOff(bed, bed.host(await db.primary()))
      return () => Promise.all([bootFirst(), bootSecond()])
    },
    { isCrash: true, faultMs: 0 },
  ),
  'estate.all-lose-power': onEstate(({ bed, db }) => powerOff(bed, ...db.hosts), { isCrash: true, faultMs: 0 }),
  'estate.console-offline': onEstate(({ bed }) => cutOff(bed, bed.host('console')), { isHarmless: true }),
}
