# meshnet computes the completions itself, from the line up to the cursor.
function __meshnet_complete
    set -l line (commandline --current-process --cut-at-cursor | string collect)
    set -l found (meshnet "[suggest:"(string length -- "$line")"]" "$line" 2>/dev/null)
    # Offer options only after a dash.
    if not string match --quiet -- '-*' (commandline --current-token)
        set found (string match --invert --regex '^([-/]|$)' -- $found)
    end
    # Fall back to file names.
    if set -q found[1]
        printf '%s\n' $found
    else
        __fish_complete_path (commandline --current-token)
    end
end
complete --command meshnet --no-files --arguments '(__meshnet_complete)'
