/** The routes of host maintenance. */
import * as v from 'valibot'
import { isReserved, maintenanceContract, maintenanceSchema } from '#contract/maintenance'
import { nameKey } from '#core/base'
import { inEnglish } from '../../public-json/records'
import { accepted } from './operations'
import { ApiError, route } from './route'

const { host: _host, ...END } = maintenanceContract['maintenance.end'].input.entries
const { id, host, state, untilMs, members } = maintenanceSchema.entries
const maintenance = v.looseObject({ id, host, state, untilMs, members, isSafeToReboot: v.boolean() })

export const MAINTENANCE_ROUTES = [
  route({
    id: 'listMaintenance',
    method: 'GET',
    path: '/maintenance',
    summary: 'The hosts that are reserved for maintenance',
    through: 'maintenance.list',
    response: { maintenance: v.array(maintenance) },
    handle: async ({ call }) => ({ maintenance: inEnglish((await call('maintenance.list', {})).filter(isReserved)) }),
  }),
  route({
    id: 'planMaintenance',
    method: 'POST',
    path: '/maintenance-plans',
    summary: 'Check whether a host can go into maintenance; it changes nothing',
    through: 'maintenance.plan',
    body: maintenanceContract['maintenance.plan'].input.entries,
    response: { plan: v.looseObject({ host, members, canApply: v.boolean() }) },
    handle: async ({ call, body }) => ({ plan: inEnglish(accepted(await call('maintenance.plan', body)).plan) }),
  }),
  route({
    id: 'startMaintenance',
    method: 'POST',
    path: '/maintenance',
    summary: 'Reserve a host, and begin to take it out of its clusters',
    through: 'maintenance.start',
    body: maintenanceContract['maintenance.start'].input.entries,
    status: 202,
    response: { maintenance },
    handle: async ({ call, body }) => ({
      maintenance: inEnglish(accepted<{ maintenance: object }>(await call('maintenance.start', body)).maintenance),
    }),
  }),
  route({
    id: 'getMaintenance',
    method: 'GET',
    path: '/maintenance/{host}',
    summary: "A host's latest maintenance, also if it is over",
    through: 'maintenance.list',
    response: { maintenance },
    handle: async ({ call, parameter }) => {
      const found = (await call('maintenance.list', {})).find((each) => nameKey(each.host) === nameKey(parameter))
      if (found === undefined) throw new ApiError({ code: 'not-found', message: 'This host has had no maintenance.' })
      return { maintenance: inEnglish(found) }
    },
  }),
  route({
    id: 'endMaintenance',
    method: 'POST',
    path: '/maintenance/{host}/end',
    summary: 'Begin to bring a host back, and release it once its members have caught up',
    through: 'maintenance.end',
    body: END,
    status: 202,
    response: { maintenance: v.nullable(maintenance) },
    handle: async ({ call, parameter, body }) => ({
      maintenance: inEnglish(accepted(await call('maintenance.end', { host: parameter, ...body })).maintenance),
    }),
  }),
]
