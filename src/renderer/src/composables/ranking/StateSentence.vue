<script setup lang="ts">
/**
 * The sentence of a cluster, its first answer in bold. Each answer is an element of its own, for layouts with little
 * room.
 */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Sentence } from '../../../../core/observe'
import { useSentence } from '../sentence/useSentence'

const props = defineProps<{ sentence: Sentence | undefined }>()
const { t } = useI18n()
const tell = useSentence()
const answers = computed(() => {
  if (props.sentence === undefined) return ['', '', t('shell.header.waiting')]
  const whole = tell(props.sentence)
  const first = /^.*?(\.(?= |$)|。)/.exec(whole)?.[0] ?? ''
  const two =
    props.sentence.rest === undefined ? first : tell({ ...props.sentence, rest: props.sentence.rest.slice(0, 1) })
  return [first, two.slice(first.length), whole.slice(two.length)]
})
</script>

<template>
  <span
    ><strong>{{ answers[0] }}</strong><span class="second">{{ answers[1] }}</span
    ><span class="third">{{ answers[2] }}</span></span
  >
</template>

<style scoped>
strong {
  font-weight: var(--weight-strong);
}
</style>
