# meshnet computes the completions itself, from the line up to the cursor.
_meshnet() {
  local word=${COMP_WORDS[COMP_CWORD]} line=${COMP_LINE:0:COMP_POINT} found
  line=meshnet${line#"${COMP_WORDS[0]}"}
  found=$(meshnet "[suggest:${#line}]" "$line" 2>/dev/null)
  # Offer options only after a dash.
  if [[ $word != -* ]]; then found=$(grep -v '^[-/]' <<<"$found"); fi
  mapfile -t COMPREPLY < <(compgen -W "$found" -- "$word")
}
# Fall back to file names.
complete -o default -F _meshnet meshnet
