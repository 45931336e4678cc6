<script setup lang="ts">
/** A button for each verb that the rules of these alerts of one cluster advise. Without any, it shows its slot. */
import { computed } from 'vue'
import { Wrench } from 'lucide-vue-next'
import { soleLeaderOf } from '#core/observe'
import { useDerivation, useOperations, useTranslation } from '../../composables'
import { advisedInput, memberNameOf, type Advice } from '../../composables/operations/advice'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Button } from '../../ui'
import BlockerButtons from '../sessions/BlockerButtons.vue'

const props = defineProps<{ clusterId: string; advice: readonly Advice[]; primaryAdvice?: string }>()
const translate = useTranslation()
const operations = useOperations()
const verbs = useVerbs(props.clusterId)
const buttons = computed(() => {
  const all = props.advice.flatMap(({ verb: verbId, alert, isShared }) => {
    const verb = verbs.value.find(({ id }) => id === verbId)
    if (!verb || verb.inputs.session || (isShared && verb.whyNot)) return []
    const preset = advisedInput(verb.inputs, alert)
    const subject = preset.slot ?? (preset.member && (memberNameOf(alert) ?? preset.member))
    const text = `${[translate(verb.title), subject].filter(Boolean).join(' · ')}…`
    const emphasis = verb.risk === 'can-lose-data' ? 'danger' : 'primary'
    const variant = alert.advice === props.primaryAdvice ? emphasis : 'default'
    return [{ verbId, preset, subject, text, variant } as const]
  })
  // A rejoin starts its member too.
  const rejoining = all.flatMap(({ verbId, subject }) => (verbId === 'rejoin' ? [subject] : []))
  const distinct = new Map<string, (typeof all)[number]>()
  for (const button of all.filter(({ verbId, subject }) => verbId !== 'start' || !rejoining.includes(subject))) {
    const key = JSON.stringify([button.verbId, button.verbId === 'rejoin' ? button.subject : button.preset])
    if (!distinct.has(key) || button.variant !== 'default') distinct.set(key, button)
  }
  return distinct
})
const derivation = useDerivation(() => props.clusterId)
/** An alert names no session, so the member is asked for its blocker. */
const blocked = computed(() => {
  const alerts = props.advice.flatMap(({ verb, alert }) =>
    verbs.value.some(({ id, inputs }) => id === verb && inputs.session) ? alert : [],
  )
  const advised = alerts.find(({ advice }) => advice === props.primaryAdvice)
  const alert = advised ?? alerts[0]
  const nodeId = alert && (alert.nodeId ?? (derivation.value && soleLeaderOf(derivation.value)))
  return nodeId ? { nodeId, primary: advised !== undefined } : null
})
</script>

<template>
  <Button
    v-for="[key, { verbId, preset, text, variant }] of buttons"
    :key="key"
    size="s"
    :variant="variant"
    @press="operations.plan(clusterId, verbId, preset)"
    ><template #icon><Wrench :size="13" aria-hidden="true" /></template>{{ text }}</Button
  >
  <BlockerButtons v-if="blocked" :key="blocked.nodeId" :cluster-id="clusterId" v-bind="blocked" />
  <slot v-else-if="buttons.size === 0" />
</template>
