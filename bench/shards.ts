/**
 * npm run bench -- shards [--only move,links,unlimited] [--rounds 5] [--seconds 3] [--folder /var/tmp]: the budgets of
 * a sharded cluster, with fsync on. Exit code 1 if a budget is missed. Linux only.
 */
import { parseArgs } from 'node:util'
import { judgeParts } from './fleet/stage'
import { measureMove } from './shards/move'
import { measureLinks, measureUnlimited } from './shards/rates'
import { OPTIONS, prepare } from './shards/stage'

const { values } = parseArgs({ options: OPTIONS })
const settings = prepare(values)
await judgeParts(
  new Map([
    ['move', () => measureMove(settings)],
    ['links', () => measureLinks(settings)],
    ['unlimited', () => measureUnlimited(settings)],
  ]),
  values.only,
)
