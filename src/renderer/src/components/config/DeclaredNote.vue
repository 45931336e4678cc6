<script setup lang="ts">
/** Says why the controls beside it are disabled. */
import { Notice } from '../../ui'
import { useDeclaredNote } from './useDeclaredNote'

const note = useDeclaredNote()
</script>

<template>
  <Notice>{{ note }}</Notice>
</template>
