<script setup lang="ts">
/** The icon of a verdict. Its label is rendered beside it. */
import type { ConsistencyTestVerdict } from '#contract/consistency-test'
import { StateMark } from '#renderer/ui'

defineProps<{ verdict: ConsistencyTestVerdict }>()
const SHAPES = { kept: 'quorate', broken: 'no-quorum', undecided: 'unknown' } as const
</script>

<template>
  <StateMark :state="SHAPES[verdict]" bare aria-hidden="true" />
</template>
