export default { guide: { title: '指南（英文）', missing: '指南中没有这一页' } }
