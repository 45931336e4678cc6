import { computed, watch, type ComputedRef } from 'vue'
import type { OfferedVerb } from '#contract/plans'
import { isSubjectOf } from '#contract/verb-subjects'
import type { MenuEntry } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { useConnection } from '../connection/connection'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useDerivation, useMoments } from '../moments/moments'
import { presetForMember } from './form'
import { useOperations } from './operations'
import { isRepairVerb, REPAIR_VERBS, useRepair, type VerbChoice } from './useRepair'
import { useAccess } from '../system/access'

/**
 * The verbs of a cluster. They are reloaded when its state, its settings or its latest run change. A viewer has none.
 */
export function useVerbs(clusterId: string): ComputedRef<readonly OfferedVerb[]> {
  const access = useAccess()
  const client = useConsole()
  const connection = useConnection()
  const operations = useOperations()
  const summary = useMoments().summaryOf(clusterId)
  const { run, value } = useRequest((signal) => client.call('operations.verbs', { clusterId }, { signal }))
  watch(
    [
      () => connection.state,
      () => summary.value?.status.state,
      () => operations.settings.get(clusterId),
      () => operations.of(clusterId)[0]?.state,
    ],
    ([state]) => {
      if (state === 'connected') void run()
    },
    { immediate: true },
  )
  return computed(() => (access.can('operate', clusterId) ? (value.value ?? []) : []))
}

const PREFIX = 'verb:'
const REPAIR = `${PREFIX}repair`

/**
 * Menu entries for the verbs of a cluster, or for those that concern one member. A verb that is not offered stays
 * enabled, so that the keyboard reaches its reason, and the dialog can give the advice.
 */
export function useVerbMenu(clusterId: string, memberId: () => string | null) {
  const operations = useOperations()
  const derivation = useDerivation(() => clusterId)
  const verbs = useVerbs(clusterId)
  const role = computed(() => derivation.value?.topology.nodes.find(({ id }) => id === memberId())?.role)
  const choices = computed(() => {
    const id = memberId()
    return verbs.value.flatMap((verb) => {
      if (!isSubjectOf(verb.id, role.value)) return []
      const preset = id === null ? {} : presetForMember(verb.inputs, { id, role: role.value })
      return preset === null ? [] : [{ verb, preset }]
    })
  })
  const repairOf = useRepair(clusterId, () => verbs.value)
  /** That of the first member that needs one, or else the mildest. Its dialog leads to the others. */
  const repair = computed(() => {
    const nodes = derivation.value?.topology.nodes.filter(({ id }) => id === (memberId() ?? id)) ?? []
    const mildest = REPAIR_VERBS.flatMap((id) => choices.value.filter(({ verb }) => verb.id === id))[0]
    return mildest && (nodes.map(repairOf).find((each) => each !== null) ?? mildest)
  })
  const entryOf = ({ verb, preset }: VerbChoice): MenuEntry => ({
    id: PREFIX + verb.id,
    text: `${translate(verb.title)}…`,
    ...(preset.to !== undefined && !verb.whyNot && { hint: tr`to this member` }),
    ...(verb.inputs.settings && memberId() !== null && !verb.whyNot && { hint: tr`on all members` }),
    ...(verb.whyNot ? { note: translate(verb.whyNot.message) } : { danger: verb.risk === 'can-lose-data' }),
  })
  const repairs = computed(() => choices.value.filter(({ verb }) => isRepairVerb(verb.id)))
  const entries = computed<readonly MenuEntry[]>(() =>
    choices.value.flatMap((choice) => {
      if (!isRepairVerb(choice.verb.id)) return entryOf(choice)
      const about = repairs.value.map(({ verb }) => translate(verb.title)).join(' · ')
      return choice === repairs.value[0] ? { id: REPAIR, text: `${tr`Repair`}…`, about } : []
    }),
  )
  /** Opens the dialog. Ignores the ids of other entries. */
  function choose(id: string): void {
    const choice = id === REPAIR ? repair.value : choices.value.find(({ verb }) => PREFIX + verb.id === id)
    if (choice) operations.plan(clusterId, choice.verb.id, choice.preset)
  }
  /** The verbs that Repair stands for, which search finds by their own names. */
  const repairEntries = computed(() => repairs.value.map(entryOf))
  return { entries, repairEntries, choose }
}
