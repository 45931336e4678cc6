/** The code blocks under "Grants" on an engine's page come from its driver, as the script of the setup does. */
import { DEFAULT_LOGIN_PREFIX } from '#contract/setup'
import { present } from '#core/base'
import { ENGINES } from '#console/engines/driver-table'
import type { Engine } from '#console/engines/engine'
import { loginsOf, type Grant } from '#console/engines/setup'

/** An engine that manages databases refers to their page. */
export const ENGINES_WITH_GRANTS = ENGINES.filter((engine) => 'loadSetup' in engine && !engine.takesDbAuth)

export async function documentedGrants(engine: Engine): Promise<readonly Grant[]> {
  const { SETUP } = present(await engine.loadSetup?.(), 'the engine has grants')
  return SETUP.grants(loginsOf(SETUP, DEFAULT_LOGIN_PREFIX, () => 'PASSWORD'))
}

export function withGrants(page: string, grants: readonly Grant[]): string {
  const left: string[][] = []
  for (const { statements, continuesBlock } of grants)
    left.push([...(continuesBlock ? (left.pop() ?? []) : []), ...statements])
  const filled = page.replace(/^## Grants\n[^]*?(?=^## )/m, (section) =>
    section.replace(/(?<=^```\w+\n)[^]*?(?=\n```)/gm, () =>
      present(left.shift(), 'each code block has a grant').join('\n'),
    ),
  )
  if (left.length > 0) throw new Error(`The page needs a code block for: ${left[0]?.join(' ')}`)
  return filled
}
