/** Which changes a running route does not take. Pure. */
import type { Route, RouteStatus } from '#contract/routes'
import { fail, type Result } from '#core/base'
import type { Resolution } from './ports'

const TARGET_FIELDS = ['clusterId', 'service', 'group', 'to', 'callAs'] as const

/** `resolution` is the answer for the changed route. */
export function whyNotReplace(
  running: Omit<RouteStatus, 'isDeclared'>,
  route: Route,
  { destinations }: Resolution,
): Result<never, 'invalid-input' | 'member-unreachable' | 'proxy-failed'> | null {
  if (running.state === 'holding')
    return fail('proxy-failed', `An operation holds the connections of ${route.name}.`, 'Try again once it has ended.')
  // The same name may then be another machine, where the proxy could not be told from the former one.
  if (route.host === running.host && route.sshConfig !== running.sshConfig)
    return fail(
      'invalid-input',
      'An enabled route keeps the SSH configuration of its host.',
      'Disable the route first.',
    )
  // Without an answer, the proxy would go on leading to the former members.
  return TARGET_FIELDS.some((field) => route[field] !== running[field]) &&
    (destinations === null || (destinations.length === 0 && route.fallback !== true))
    ? fail(
        'member-unreachable',
        `With this change, ${route.name} would lead nowhere now.`,
        'Wait until a member qualifies, or disable the route first.',
      )
    : null
}
