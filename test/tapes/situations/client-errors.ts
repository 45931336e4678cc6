/** The faults and the harmless days of `cases/client-errors`. */
import { CLIENT_FAULTS } from '../../bed/client-errors/faults'
import { DAY_MS, HARMLESS_DAYS, liveThrough, setUpDay } from '../../bed/client-errors/harmless'
import type { Situation, Situations } from './situation'

const TAPED_FAULTS = {
  postgres: 'dropped-index',
  mysql: 'renamed-table',
  redis: 'wrong-type',
  mongodb: 'added-validator',
}

const faults = Object.entries(TAPED_FAULTS).map(([engine, name]): [string, Situation] => [
  `${engine}.${name}`,
  { ...CLIENT_FAULTS[engine]![name]!, healthyMs: 20_000, faultMs: 45_000, showsActivity: true },
])

const days = Object.entries(HARMLESS_DAYS).map(([engine, day]): [string, Situation] => [
  `${engine}.benchmark-day`,
  {
    isHarmless: true,
    hasOwnLoad: true,
    faultMs: DAY_MS,
    prepare: (site) => setUpDay(site, day),
    async begin(site) {
      const lived = liveThrough(site, day)
      return () => lived
    },
  },
])

export const CLIENT_ERROR_SITUATIONS: Situations = Object.fromEntries([...days, ...faults])
