/** The shell commands on a server's host. Each appears verbatim in the plan. */
import * as v from 'valibot'
import { factOf } from '#contract/member-facts'
import type { ControlledService } from '#contract/operation-settings'
import { shellQuote } from '#main/ssh/shell'
import { commandFailure } from '#console/operations/command-failure'
import { OperationError, type ShellResult } from '#console/operations/verb'
import { lsn } from '../columns'
import { FACTS } from './facts'
import type { Named, PgContext } from './server'

export interface Host extends Named {
  readonly service: ControlledService
  /** Defines the shell function `pg`, which runs its argument in the data directory, as that directory's owner. */
  readonly preamble: string
}

/** Without `binDir`, the programs are looked for where Debian and Red Hat install them, and then in PATH. */
export function hostOf({ id, name }: Named, service: ControlledService, versionNumber: number): Host {
  const major = Math.floor(versionNumber / 10_000)
  const { pgdata = '', runAs } = service
  const binDir = factOf(service, 'binDir', FACTS) ?? `/usr/lib/postgresql/${major}/bin:/usr/pgsql-${major}/bin`
  const preamble = [
    `owner=${runAs === undefined ? `$(ls -ldL ${shellQuote(pgdata)} | awk '{ print $3 }')` : shellQuote(runAs)}`,
    `case $owner in "" | "$(id -un)") as= ;; *) [ "$(id -u)" = 0 ] && as="runuser -u $owner --" || as="sudo -nHu $owner" ;; esac`,
    `pg() { $as env LC_ALL=C PATH=${shellQuote(binDir)}:"$PATH" PGDATA=${shellQuote(pgdata)} sh -c "cd \\"\\$PGDATA\\" && $1"; }`,
  ].join('\n')
  return { id, name, service, preamble }
}

export const asOwner = (script: string): string => `pg ${shellQuote(script)}`

/** Runs lines that use `pg`. */
export const runWithPreamble = (context: PgContext, host: Host, lines: string): Promise<ShellResult> =>
  context.shell(host.id, `${host.preamble}\n${lines}`)

/** Returns the output, or throws if the command failed. */
export function outputOf(host: Host, result: ShellResult): string {
  if (result.exitCode !== 0) throw new OperationError(commandFailure(host, result))
  return result.output
}

export interface ControlData {
  readonly systemId: string
  /** Such as `in production` or `shut down`. */
  readonly state: string
  /** The start of the latest checkpoint record. */
  readonly checkpoint: bigint | null
}

/** Parses the output of pg_controldata. */
export function parseControlData(output: string): ControlData {
  const field = (label: string): string => new RegExp(`^${label}: +(.*?)\\s*$`, 'm').exec(output)?.[1] ?? ''
  const checkpoint = v.safeParse(lsn, field('Latest checkpoint location'))
  return {
    systemId: field('Database system identifier'),
    state: field('Database cluster state'),
    checkpoint: checkpoint.success ? checkpoint.output : null,
  }
}
