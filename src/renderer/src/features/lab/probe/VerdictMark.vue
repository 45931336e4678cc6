<script setup lang="ts">
/** The shape of a verdict. Its word stands beside it. */
import type { ProbeVerdict } from '../../../../../contract/probe'
import { StateMark } from '../../../ui'

defineProps<{ verdict: ProbeVerdict }>()
const SHAPES = { kept: 'quorate', broken: 'no-quorum', undecided: 'unknown' } as const
</script>

<template>
  <StateMark :state="SHAPES[verdict]" bare aria-hidden="true" />
</template>
