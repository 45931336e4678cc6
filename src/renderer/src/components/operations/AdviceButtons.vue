<script setup lang="ts">
/** A button for each verb that the rules of these alerts of one cluster advise. Without any, it shows its slot. */
import { computed } from 'vue'
import { Wrench } from 'lucide-vue-next'
import { useOperations, useTranslation } from '../../composables'
import { advisedInput, memberNameOf, type Advice } from '../../composables/operations/advice'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Button } from '../../ui'

const props = defineProps<{ clusterId: string; advice: readonly Advice[]; primaryAdvice?: string }>()
const translate = useTranslation()
const operations = useOperations()
const verbs = useVerbs(props.clusterId)
const buttons = computed(() => {
  const all = props.advice.flatMap(({ verb: verbId, alert, isShared }) => {
    const verb = verbs.value.find(({ id }) => id === verbId)
    if (!verb || (isShared && verb.whyNot)) return []
    const preset = advisedInput(verb.inputs, alert)
    const subject = preset.slot ?? (preset.member && (memberNameOf(alert) ?? preset.member))
    const text = `${[translate(verb.title), subject].filter(Boolean).join(' · ')}…`
    const emphasis = verb.risk === 'can-lose-data' ? 'danger' : 'primary'
    const variant = alert.advice === props.primaryAdvice ? emphasis : 'default'
    return [[JSON.stringify([verbId, preset]), { verbId, preset, text, variant }] as const]
  })
  return new Map(all)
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
  <slot v-if="buttons.size === 0" />
</template>
