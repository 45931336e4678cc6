<script setup lang="ts">
/** The shape of a verdict; null: there is none. Its word stands beside it. */
import type { ProbeVerdict } from '../../../../../contract/probe'
import { StateMark } from '../../../ui'

defineProps<{ verdict: ProbeVerdict | null }>()
const SHAPES = { kept: 'quorate', broken: 'no-quorum', undecided: 'unknown' } as const
</script>

<template>
  <StateMark :state="verdict ? SHAPES[verdict] : 'stopped'" bare aria-hidden="true" />
</template>
