/** A Redis primary restarts before anything replaces it, and its replicas copy what it has loaded. */
import type { Situation, Situations } from './situation'

const SNAPSHOTS = ['appendonly no', 'save 3600 1']

/** The test bed's client splits a command at its spaces. */
const fill = (from: number, to: number): string => `eval for\ti=${from},${to}\tdo\tredis.call('set',i,i)\tend 0`

const withKeys: Situation['prepare'] = async ({ db }, { name }) => {
  await db.query(name, fill(1, 100))
  // The copy for a replica may still be in progress.
  await db.until(name, 'save', /OK/)
  await db.query(name, fill(101, 20_100))
}

/** `script` runs in the data volume while the server is down. */
const crash = (script = 'true'): Situation => ({
  causes: ['killed'],
  isCrash: true,
  prepare: withKeys,
  async begin({ db }, leader) {
    const restart = await leader.kill(db.engine.service)
    await leader.run(script)
    await restart()
    return undefined
  },
})

const WIPE: Situation = { ...crash('rm -rf appendonlydir dump.rdb'), losesData: true }

const CLEAN_RESTART: Situation = {
  causes: ['stopped'],
  losesData: false,
  settings: SNAPSHOTS,
  prepare: withKeys,
  async begin({ db }, leader) {
    await leader.stop(db.engine.service)
    await leader.start(db.engine.service)
    return undefined
  },
}

export const RESTART_SITUATIONS: Situations = {
  'redis.older-snapshot': { ...crash(), settings: SNAPSHOTS, losesData: true },
  'redis.clean-restart': CLEAN_RESTART,
  'sentinel.wipe-many-keys': WIPE,
  'sentinel.aof-restart': { ...crash(), losesData: false },
}
