/** The key that places a cluster's members in containers. In the configuration file, it allows the use of Docker. */
import * as v from 'valibot'
import { composeSchema } from '#contract/engines'
import { optional } from '#main/config/fields'

const { project, daemon, relay } = composeSchema.entries

export const composeKey = optional(
  v.strictObject({
    project: optional(project, 'The Compose project. Omit it for containers without one.'),
    daemon: optional(
      daemon.wrapped,
      'The Docker daemon, as in DOCKER_HOST. With via, it defaults to that of the SSH host.',
    ),
    relay: optional(relay.wrapped, 'A local image for temporary relay containers, where no other way reaches a port.'),
  }),
  'Reaches the members through Docker, which amounts to root access there. The hosts of the address are then services.',
)
