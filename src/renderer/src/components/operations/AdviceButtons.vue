<script setup lang="ts">
/** A button for each verb that the rules of these alerts advise. All alerts are of one cluster. */
import { computed } from 'vue'
import { Wrench } from 'lucide-vue-next'
import { useOperations, useTranslation } from '../../composables'
import { advisedInput, type Advice } from '../../composables/operations/advice'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Button } from '../../ui'

const props = defineProps<{ clusterId: string; advice: readonly Advice[]; nameOf: (memberId: string) => string }>()
const translate = useTranslation()
const operations = useOperations()
const verbs = useVerbs(props.clusterId)
const buttons = computed(() => {
  const all = props.advice.flatMap(({ verb: verbId, alert, isShared }) => {
    const verb = verbs.value.find(({ id }) => id === verbId)
    if (!verb || (isShared && verb.whyNot)) return []
    const preset = advisedInput(verb.inputs, alert)
    const subject = preset.slot ?? (preset.member && props.nameOf(preset.member))
    const text = `${[translate(verb.title), subject].filter(Boolean).join(' · ')}…`
    return [[JSON.stringify([verbId, preset]), { verbId, preset, text }] as const]
  })
  return new Map(all)
})
</script>

<template>
  <Button
    v-for="[key, { verbId, preset, text }] of buttons"
    :key="key"
    size="s"
    @press="operations.plan(clusterId, verbId, preset)"
    ><template #icon><Wrench :size="13" aria-hidden="true" /></template>{{ text }}</Button
  >
</template>
