/** The host access settings that have no effect on a member, and why. Pure. */
import type { UnusedField } from '#contract/member-facts'
import type { Service, ServiceField } from '#contract/operation-settings'
import { t } from '#core/base'

export interface Circumstances {
  /** The service that follows from the cluster's route into containers. */
  readonly implied: Service | undefined
  /** Repairs of this engine run its programs. */
  readonly runsPrograms: boolean
}

/** These follow from a member's container. Its other settings name what is inside. */
const IMPLIED_FIELDS = ['host', 'sshConfig', 'stop', 'start', 'unit', 'container'] as const satisfies ServiceField[]

export const withoutImpliedFields = (service: Service): Partial<Service> =>
  Object.fromEntries(Object.entries(service).filter(([field]) => !IMPLIED_FIELDS.some((each) => each === field)))

/** Paths that were saved for another host are not those of the container. */
export const overImplied = (implied: Service, saved: Service | undefined): Service => ({
  ...(saved?.host === implied.host && withoutImpliedFields(saved)),
  ...implied,
})

export const inapplicableFields = ({ implied, runsPrograms }: Circumstances): ServiceField[] => [
  ...(implied ? IMPLIED_FIELDS : []),
  ...(runsPrograms ? [] : (['binDir'] as const)),
]

export function unusedFields(service: Service, { implied, runsPrograms }: Circumstances): UnusedField[] {
  const { binDir, container, dataDir, pgdata } = service
  const overridden = IMPLIED_FIELDS.filter((field) => implied && ![undefined, implied[field]].includes(service[field]))
  const whyOverridden = t`Quorate reaches, stops and starts this member as the container ${implied?.host ?? ''}.`
  const others: readonly (readonly [ServiceField, boolean, UnusedField['reason']])[] = [
    ['binDir', binDir !== undefined && !runsPrograms, t`Quorate runs none of this engine’s programs.`],
    [
      'binDir',
      binDir !== undefined && runsPrograms && container !== undefined && !implied,
      t`Quorate runs no programs in a container that it reaches through an SSH host.`,
    ],
    [
      'dataDir',
      dataDir !== undefined && (pgdata ?? dataDir) !== dataDir,
      t`pgdata is another name for it, and comes first.`,
    ],
    ['pgdata', pgdata !== undefined && !pgdata.startsWith('/'), t`Specify an absolute path on the host.`],
  ]
  return [
    ...overridden.map((field) => ({ field, reason: whyOverridden })),
    ...others.flatMap(([field, isUnused, reason]) => (isUnused ? { field, reason } : [])),
  ]
}
