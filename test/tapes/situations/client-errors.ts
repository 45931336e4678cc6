/** The faults and the harmless days of `cases/client-errors`. */
import { CLIENT_FAULTS } from '../../bed/client-errors/faults'
import { DAY_MS, HARMLESS_DAYS, liveThrough, setUpDay } from '../../bed/client-errors/harmless'
import type { Situation, Situations } from './situation'

const TAPED_FAULTS = {
  postgres: ['dropped-index', /statement.timeout|by_id|update stock/i],
  mysql: ['renamed-table', /doesn't exist|ER_NO_SUCH_TABLE|\b1146\b|RENAME TABLE/],
  redis: ['wrong-type', /WRONGTYPE/],
  mongodb: ['added-validator', /validat(ion|or)/i],
} as const

const faults = Object.entries(TAPED_FAULTS).map(([engine, [name, culprit]]): [string, Situation] => [
  `${engine}.${name}`,
  { ...CLIENT_FAULTS[engine]![name]!, culprit, healthyMs: 20_000, faultMs: 45_000, showsActivity: true },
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
