/** Builds of the previous release and of this one, and their installation on a host. */
import { cpSync, utimesSync } from 'node:fs'
import path from 'node:path'
import { VERSION } from '#main/agent/version'
import { checkOut } from '#scripts/bench/baseline.mjs'
import { DATA, type Host } from '../../bed'
import { built } from '../../integration/support/built'
import type { Built } from '../../integration/support/bundle'
import { COMMIT } from './history'

export interface Release {
  readonly version: string
  /** Holds `out`, and is visible on every host. */
  readonly directory: string
}

export const PREVIOUS: Release = { version: '0.7.0', directory: path.join(built.directory, COMMIT) }
export const CURRENT: Release = { version: VERSION, directory: built.directory }
/** On each server's host. */
export const INSTALLED = `${DATA}/quorate`
export const cliIn = (directory: string): string => path.join(directory, 'out/main/cli.js')

/** Bundles it as its own tests did, but with today's dependencies. */
export async function buildPrevious(): Promise<void> {
  const inside = (name: string): string => path.join(PREVIOUS.directory, name)
  checkOut(COMMIT, PREVIOUS.directory)
  const { default: bundle } = await import(inside('test/integration/support/bundle.ts'))
  const remove = await bundle({
    provide: (_: string, { directory }: Built) => cpSync(`${directory}/out`, inside('out'), { recursive: true }),
  })
  remove()
  // Until the next release has its number, only the time of a build tells which is newer.
  utimesSync(inside('out/main/agent.js'), 0, 0)
}

/** Like a package manager, replaces the files under a running server. */
export async function install(host: Host, { version, directory }: Release): Promise<void> {
  await host.run(`mkdir next; cp -a ${directory}/out ${directory}/node_modules next
    echo '${JSON.stringify({ type: 'module', version })}' >next/package.json
    rm -rf ${INSTALLED}; mv next ${INSTALLED}`)
}
