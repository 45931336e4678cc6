/** Fields that several contracts share, each with its limits. */
import * as v from 'valibot'
import { PORT_MAX, t } from '#core/base'
import { OPTIONS, type OptionDescription, type OptionValue, type ProtocolOptions } from '#managed'
import { saying } from './issues'
import { marked } from './marks'

/** The pattern of a site's name. Ids from a site start with it and a tilde. */
export const SITE_NAME = String.raw`[A-Za-z0-9][\w.-]{0,31}`
export const OWN_CLUSTER_ID = '[a-z0-9][a-z0-9-]{0,63}'
/** The pattern of a recording's id. The ids in it start with that and a dot, which no live cluster's id has. */
export const RECORDING_ID = String.raw`rec\.[0-9a-f]{12}`
/** `ID`, `RECORDING.ID`, `SITE~ID`, or `SITE~` for all clusters of a site. */
export const clusterId = marked(
  v.pipe(
    v.string(),
    v.regex(new RegExp(`^((${RECORDING_ID}\\.)?${OWN_CLUSTER_ID}|${SITE_NAME}~(${OWN_CLUSTER_ID})?)$`)),
  ),
  'text',
)
export const nodeId = marked(v.pipe(v.string(), v.minLength(1), v.maxLength(64)), 'audited')
/** The id of a node in a managed cluster. */
export const managedNodeId = marked(v.pipe(v.string(), v.regex(/^n[1-9]\d{0,3}$/)), 'audited')
export const CLUSTER_NAME_CHARACTERS_MAX = 60
export const clusterName = marked(
  v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(CLUSTER_NAME_CHARACTERS_MAX)),
  'audited',
)
/** Lower ports need root. */
export const PORT_MIN = 1_024
export { PORT_MAX }
export const memberPort = v.pipe(v.number(), v.integer(), v.minValue(PORT_MIN), v.maxValue(PORT_MAX))
export const timeMs = v.pipe(v.number(), v.integer(), v.minValue(0))

export function optionSchema(option: OptionDescription): v.GenericSchema<unknown, OptionValue> {
  switch (option.kind) {
    case 'choice':
      return v.picklist(option.choices)
    case 'switch':
      return v.boolean()
    case 'number':
      return v.pipe(v.number(), v.integer(), v.minValue(option.min), v.maxValue(option.max))
    case 'members':
      return v.pipe(
        v.array(managedNodeId),
        v.maxLength(option.max),
        v.check((names) => new Set(names).size === names.length, saying(t`Each name may appear only once.`)),
        v.readonly(),
      )
  }
}

/** The options of any protocol, as core/protocols describes them. */
export const protocolOptions = v.object(
  Object.fromEntries(Object.entries(OPTIONS).map(([name, option]) => [name, v.exactOptional(optionSchema(option))])),
) as v.GenericSchema<unknown, unknown> as v.GenericSchema<unknown, ProtocolOptions>

/** The operator accepts the loss of acknowledged writes that only this member holds. */
export const acceptLoss = v.exactOptional(marked(v.boolean(), 'audited'))

/** The name of a replication group, such as a queue with its virtual host. */
export const groupId = marked(v.pipe(v.string(), v.maxLength(1_024)), 'audited')
