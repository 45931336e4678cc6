export default { guide: { title: 'Guide', missing: 'The guide has no such page' } }
