/** Which changes a running route does not take. Pure. */
import type { Route, RouteStatus } from '#contract/routes'
import { fail, t, type Result } from '#core/base'
import type { Resolution } from './ports'

const TARGET_FIELDS = ['clusterId', 'service', 'group', 'to', 'callAs'] as const

/** `resolution` is the answer for the changed route. */
export function whyNotReplace(
  running: Omit<RouteStatus, 'isDeclared'>,
  route: Route,
  { destinations }: Resolution,
): Result<never, 'invalid-input' | 'member-unreachable' | 'proxy-failed'> | null {
  if (running.state === 'holding')
    return fail(
      'proxy-failed',
      t`An operation is holding the connections to ${route.name}.`,
      t`Try again once the operation has finished.`,
    )
  // The same name may then be another machine, where the proxy could not be told from the former one.
  if (route.host === running.host && route.sshConfig !== running.sshConfig)
    return fail(
      'invalid-input',
      t`The SSH configuration for a route’s host cannot be changed while the route is enabled.`,
      t`Disable the route first.`,
    )
  // Without an answer, the proxy would go on leading to the former members.
  return TARGET_FIELDS.some((field) => route[field] !== running[field]) &&
    (destinations === null || (destinations.length === 0 && route.fallback !== true))
    ? fail(
        'member-unreachable',
        t`With this change, ${route.name} would currently have no member to send traffic to.`,
        t`Wait until a member is eligible for traffic, or disable the route first.`,
      )
    : null
}
