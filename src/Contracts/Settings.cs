namespace MeshNet.Contracts;

/// <summary>One effective setting: a line of <c>meshnet config</c>.</summary>
/// <param name="Value">For a secret, only whether it is set.</param>
/// <param name="From">"default", a file with line and column, an option, or the command that changed it.</param>
public sealed record SettingRow(string Key, string Value, string From);

/// <param name="Level">"debug", "info", "warning" or "error".</param>
public sealed record LogLevelRequest(string Level);
